"""Writes the search's index and its worker as scripts, for theme/offline-search.js."""
import json
from pathlib import Path


def on_post_build(config):
    site = Path(config["site_dir"])
    index = (site / "search/search_index.json").read_text()
    [worker] = site.glob("assets/javascripts/workers/search.*.min.js")
    (site / "search/search_index.js").write_text(f"var __index = {index};\n")
    (site / "search/worker_source.js").write_text(
        f"var searchWorkerSource = {json.dumps(worker.read_text())};\n")
