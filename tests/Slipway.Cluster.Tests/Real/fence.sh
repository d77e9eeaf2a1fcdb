#!/usr/bin/env bash
# Stands in for a command that cuts a machine's power. It leaves its arguments in a file, and the test adds the exit code to the name.
call=$0.$$.call
echo "$*" >"$call.new" && mv "$call.new" "$call"
while [[ -e $call ]]; do sleep 0.05; done
[[ -e $call.0 ]]
