#!/usr/bin/env bash
# Builds the manual as a searchable site in artifacts/site. Needs Debian's packages mkdocs and mkdocs-material.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
if ! command -v mkdocs >/dev/null; then
  echo "mkdocs is not installed; run: sudo apt-get install mkdocs mkdocs-material" >&2
  exit 1
fi

rm -rf artifacts/site-source
mkdir -p artifacts/site-source
src/release/manual.sh artifacts/site-source
# Python would otherwise leave the compiled hooks in docs.
PYTHONDONTWRITEBYTECODE=1 mkdocs build --strict --config-file docs/mkdocs.yml
