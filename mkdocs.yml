# `make docs`. The navigation follows docs/README.md, so a new page needs no line here.
site_name: Strata
site_dir: build/site
strict: true
use_directory_urls: false # so that links work without a server
hooks:
  - scripts/site/hooks.py
theme:
  name: mkdocs # Debian 12's other theme lacks some of its scripts
  highlightjs: false # it would be loaded from the internet
