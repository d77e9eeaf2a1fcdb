# Build the site with docs/site/build.sh. MkDocs reads a copy of the manual, which includes the files outside docs that pages link to.
site_name: Slipway
docs_dir: ../artifacts/site-source
site_dir: ../artifacts/site
use_directory_urls: false

# Takes the navigation from README.md in this folder, and adapts GitHub's lists.
hooks: [site/hooks.py]

theme:
  name: material
  # The theme would otherwise load its fonts from Google.
  font: false
  features: [navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: blue grey
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: blue grey
      toggle: {icon: material/weather-sunny, name: Switch to light mode}

markdown_extensions:
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
