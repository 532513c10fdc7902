# The user guide as a site. See README.md.
site_name: Skep
site_description: The user guide of Skep, which runs MariaDB Galera clusters
docs_dir: ../docs
use_directory_urls: false # A browser does not open a directory's index.html from a disk.

theme:
  name: material
  custom_dir: theme
  font: false # The theme's fonts are on the network.
  logo: icon.svg
  favicon: icon.svg
  features: [navigation.tabs, navigation.sections, navigation.footer, content.code.copy]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark colors}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light colors}
extra_css: [guide.css]
extra:
  homepage: index.html

markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tasklist: {custom_checkbox: true}

hooks:
  - hooks/outside_links.py
  - hooks/offline_search.py

nav:
  - Start:
      - Overview: README.md
      - Installing: installing.md
      - tutorial.md
      - replica-tutorial.md
      - playground.md
      - Is Skep for you?:
          - Alternatives: comparison.md
          - limits.md
          - measurements.md
          - tested.md
  - Set up:
      - Your own hosts:
          - Creating a cluster: hosts.md
          - Hosts from OpenTofu or a script: hosts-from.md
          - checking.md
          - disks.md
          - encryption.md
          - firewall.md
          - Docker: docker.md
          - images.md
      - SoftLayer:
          - Ordering a cluster: softlayer.md
          - The manual procedure: manual-procedure.md
          - classic-swarm.md
      - Production:
          - Checklist: production.md
          - sizing.md
          - service.md
          - standby.md
          - hardening.md
  - Use:
      - Applications:
          - Connecting: connecting.md
          - guarantees.md
          - drivers.md
          - tls.md
          - Containers on the nodes: containers.md
      - Data:
          - accounts.md
          - importing.md
          - live-import.md
          - Changing tables: schema-changes.md
          - events.md
          - mariadb-options.md
  - Operate:
      - Back up:
          - backups.md
          - restoring.md
          - append-only.md
          - replicas.md
          - Plain replicas and CDC: binlog-consumers.md
      - Monitor:
          - The database: monitoring.md
          - The console: console.md
          - skep top: top.md
          - Expensive queries: queries.md
          - Alerts: alerts.md
          - Health checks: health.md
      - Change:
          - scaling.md
          - Restarting and replacing: restart-and-replace.md
          - Automatic replacement: auto-replace.md
          - upgrading.md
          - rotating.md
          - uninstalling.md
  - Troubleshoot:
      - Start here: runbook/README.md
      - symptoms.md
      - runbook/codes.md
      - recovering.md
      - Members that differ: consistency.md
      - The database:
          - Alerts and silent nodes: runbook/alerts.md
          - Full outages: runbook/outage.md
          - Members: runbook/members.md
          - Slow replication: runbook/performance.md
          - Client connections: runbook/clients.md
          - Different or missing data: runbook/data.md
          - Users and imports: runbook/accounts.md
          - Backups and restores: runbook/backups.md
          - The backup repository: runbook/repository.md
          - Replica clusters: runbook/replicas.md
      - The nodes:
          - Risks to the next restart: runbook/preconditions.md
          - Disks and volumes: runbook/storage.md
          - Docker and images: runbook/docker.md
          - Swarm and overlay: runbook/swarm.md
          - Classic swarm: runbook/classic-swarm.md
          - Consul: runbook/consul.md
          - Hosts: runbook/hosts.md
          - Machines and SSH: runbook/machines.md
      - Skep itself:
          - Operations: runbook/operations.md
          - Certificates and keys: runbook/certificates.md
          - The ledger: runbook/ledger.md
          - The agent: runbook/agent.md
          - Commands: runbook/commands.md
  - Reference:
      - skep.yaml: skep-yaml.md
      - JSON output: json-output.md
      - compatibility.md
      - Security: security.md
      - changelog.md
