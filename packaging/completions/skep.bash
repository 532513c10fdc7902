# Bash completion for skep: commands, options and the node names in skep.yaml.

_skep_nodes() {
  # Read the file directly, which is fast and needs no lock.
  local directory=$PWD
  while [ -n "$directory" ] && [ ! -e "$directory/skep.yaml" ]; do directory=${directory%/*}; done
  [ -e "$directory/skep.yaml" ] || return
  sed -n -e 's/^nodes: *\[\(.*\)\].*/\1/p' -e 's/^ *- *{\{0,1\} *name: *\([^,} ]*\).*/\1/p' \
    -e 's/^ *- *\([a-z0-9-]*\) *$/\1/p' "$directory/skep.yaml" | tr ',"' '  '
}

_skep() {
  local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]} word command= i
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=${COMP_WORDS[i]}
    case $word in
      --) return ;;
      -c|-o) i=$((i + 1)) ;;
      -*) ;;
      alerts|backup|local|disk|machine|operation|replica|set-aside|state)
        command=$word
        [ $((i + 1)) -lt "$COMP_CWORD" ] && command+=" ${COMP_WORDS[i + 1]}"
        break ;;
      *) command=$word; break ;;
    esac
  done
  local global='-c -o --yes --verbose --no-color --help'
  local steps=
  [ "$command" != import ] || steps='status cutover abort'
  case $previous in
    import) [[ $current == -* ]] || { mapfile -t COMPREPLY < <(compgen -f -W "$steps" -- "$current"); return; } ;;
    -c) mapfile -t COMPREPLY < <(compgen -f -- "$current"); return ;;
    export) [ "$command" != "state export" ] || { mapfile -t COMPREPLY < <(compgen -f -- "$current"); return; } ;;
    --password-file|--ca-file|--passphrase-file|--file) mapfile -t COMPREPLY < <(compgen -f -- "$current"); return ;;
    -o) mapfile -t COMPREPLY < <(compgen -W 'table json' -- "$current"); return ;;
    --container) mapfile -t COMPREPLY < <(compgen -W 'db consul proxy keepalived agent backup' -- "$current"); return ;;
    --node|--missing|--assume-off|--from|--trust) mapfile -t COMPREPLY < <(compgen -W "$(_skep_nodes)" -- "$current"); return ;;
    --until) [ "$command" != up ] || mapfile -t COMPREPLY < <(compgen -W 'prepared quorate swarmed networked' -- "$current"); return ;;
    --provider) mapfile -t COMPREPLY < <(compgen -W 'local hosts softlayer' -- "$current"); return ;;
  esac
  local choices
  case $command in
    '') choices="init check plan up status top queries alerts ui why verify events logs diagnose credentials env restore backup replica recover restart rotate switchover alter eject replace resync repair scheduler acknowledge set-aside operation pause resume down rebuild uninstall machine serve state ssh sql import disk local --version $global" ;;
    init) choices="--provider --cluster $global" ;;
    import) choices="status cutover abort --database --dry-run --check --from --password-file --ca-file $global" ;;
    credentials) choices="--rotate --password-only --format --ca-out $global" ;;
    plan) choices="--exit-code $global" ;;
    status) choices="--watch --exit-code $global" ;;
    top) choices="--once $global" ;;
    queries) choices="$(_skep_nodes) --sort --full $global" ;;
    alerts) choices='test' ;;
    ui) choices="--listen --new-token $global" ;;
    why) choices="$(_skep_nodes) $global" ;;
    env) choices="$(_skep_nodes) --swarm $global" ;;
    events) choices="$(_skep_nodes) -n $global" ;;
    logs) choices="$(_skep_nodes) --container -n -f $global" ;;
    ssh) choices="$(_skep_nodes) -- $global" ;;
    sql) choices="$(_skep_nodes) -e $global" ;;
    check) choices="--config-only $global" ;;
    up) choices="--until --order --lose-after --confirm --have-backup --skip-checks $global" ;;
    recover) choices="--missing --assume-off --lose-after --dry-run $global" ;;
    pause|resume) choices="$(_skep_nodes) --all $global" ;;
    serve) choices="--install $global" ;;
    state) choices='export import restore adopt' ;;
    'state export') choices="--encrypt --passphrase-file $global" ;;
    'state import') choices="--passphrase-file $global" ;;
    'state restore') choices="--recovery-key $global" ;;
    'state adopt') choices="--confirm --trust $global" ;;
    machine) choices='cancel settle orphans' ;;
    'machine cancel') choices="$(_skep_nodes) --surplus --confirm $global" ;;
    rotate) choices="certificates ca gossip swarm agent-keys passwords all client-ca disk-keys --finish $global" ;;
    switchover) choices="$(_skep_nodes) $global" ;;
    alter) choices="--dry-run $global" ;;
    eject) choices="$(_skep_nodes) --for $global" ;;
    restart) choices="$(_skep_nodes) --all --reboot --update-packages $global" ;;
    operation) choices='list show resume abort' ;;
    replace) choices="$(_skep_nodes) --all --with --order --skip-checks --lose-after --confirm $global" ;;
    'machine settle') choices="$(_skep_nodes) --confirm $global" ;;
    'machine orphans') choices="--cancel --confirm $global" ;;
    rebuild) choices="--dry-run --confirm --skip-checks $global" ;;
    uninstall) choices="--key --missing --wipe-data $global" ;;
    down) choices="--purge --wipe-data $global" ;;
    verify) choices="--data $global" ;;
    restore) choices="--to-time --to-gtid --database --as --from-cluster --dry-run --recovery-key --confirm --order --skip-checks $global" ;;
    resync) choices="$(_skep_nodes) --from $global" ;;
    repair) choices="--from --trigger --view $global" ;;
    backup) choices='create list verify prune repair events' ;;
    'backup create'|'backup verify') choices="--node $global" ;;
    'backup prune') choices="--dry-run --remove --accept $global" ;;
    'backup repair') choices="--forget-lost $global" ;;
    'backup events') choices="--match --since --until -n $global" ;;
    replica) choices='add remove seed switch promote confirm stop resume export' ;;
    'replica add') choices="--promotable --subnet --file $global" ;;
    'replica seed'|'replica promote'|'replica confirm') choices="--confirm $global" ;;
    'replica stop') choices="--before $global" ;;
    set-aside) choices='list export delete' ;;
    acknowledge|'set-aside list') choices="$(_skep_nodes) $global" ;;
    'set-aside export') choices="$(_skep_nodes) --database --table --tar $global" ;;
    'set-aside delete') choices="$(_skep_nodes) --confirm $global" ;;
    disk) choices='give encrypt passphrase' ;;
    'disk encrypt' | 'disk passphrase') choices="$(_skep_nodes) $global" ;;
    'disk give') choices="$(_skep_nodes) --serial $global" ;;
    local) choices='list console cut start destroy' ;;
    'local console'|'local cut'|'local start') choices=$(_skep_nodes) ;;
    *) choices=$global ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$choices" -- "$current")
}
complete -F _skep skep
