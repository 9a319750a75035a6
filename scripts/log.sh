#!/usr/bin/env bash
# The same as "tidemark log".
exec "$(dirname "$0")/tidemark" log "$@"
