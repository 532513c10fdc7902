"""Handles the links that leave packaging/docs, so that they work in the sources and in the site.

A few documents from elsewhere in the sources become pages. A link to any other file becomes text
that names the file, because the site is installed without the sources.
"""
import os
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[3]
GUIDE = ROOT / "packaging/docs"
EXTRA_PAGES = {
    ROOT / "CHANGELOG.md": "changelog.md",
    ROOT / "SECURITY.md": "security.md",
    ROOT / "packaging/schema/README.md": "json-output.md",
}
RELATIVE_LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<path>[^):#]+)(?P<anchor>#[^)]*)?\)")


def on_files(files, config):
    for source, name in EXTRA_PAGES.items():
        file = File(name, config["docs_dir"], config["site_dir"], config["use_directory_urls"])
        file.abs_src_path = str(source)
        files.append(file)
    return files


def on_page_markdown(markdown, page, config, files):
    source_directory = Path(page.file.abs_src_path).parent
    page_directory = (GUIDE / page.file.src_uri).parent

    def rewrite(link):
        target = (source_directory / link["path"]).resolve()
        if not target.exists():
            return link[0]  # MkDocs reports it.
        if target in EXTRA_PAGES:
            target = GUIDE / EXTRA_PAGES[target]
        if not target.is_relative_to(GUIDE):
            return f"{link['text']} (`{target.relative_to(ROOT)}` in the sources)"
        return f"[{link['text']}]({os.path.relpath(target, page_directory)}{link['anchor'] or ''})"

    return RELATIVE_LINK.sub(rewrite, markdown)
