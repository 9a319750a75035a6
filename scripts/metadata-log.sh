#!/usr/bin/env bash
# The same as "tidemark metadata".
exec "$(dirname "$0")/tidemark" metadata "$@"
