#!/usr/bin/env bash
# Stands for a miscompiled brokersim: runs PROGRAM, and changes the first trace hash that it prints.
"$PROGRAM" "$@" | sed '1s/"trace_hash":"/&0/'
