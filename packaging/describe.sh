#!/bin/sh
# Writes the man page of a program from its --help, or its completions for a shell.
#
#   describe.sh man|bash|zsh|fish PROGRAM
set -eu

form=$1
program=$2
name=$(basename "$program")

# page [SUBCOMMAND...]: the help of a command, then that of each command below it, as roff.
page() {
    help=$("$program" "$@" --help)
    printf '%s\n' "$help" | awk -v program="$program" -v name="$name" -v command="$*" '
        function roff(text) {
            gsub(/\\/, "\\e", text)
            gsub(/-/, "\\-", text)
            return text ~ /^[.\x27]/ ? "\\&" text : text
        }
        NR == 1 && command == "" {
            sub("^" name ": ", "")
            printf ".TH %s 1\n.SH NAME\n%s \\- %s\n", toupper(name), name, roff($0)
            next
        }
        NR == 1 { printf ".SH %s %s\n%s\n", toupper(name), toupper(roff(command)), roff($0); next }
        /^Usage: / {
            usage = name substr($0, length("Usage: " program) + 1)
            printf "%s\n.B %s\n", command == "" ? ".SH SYNOPSIS" : ".PP", roff(usage)
            next
        }
        # Text behind the options keeps its layout. Unlike a heading, it is a sentence.
        !footer && options && /^[A-Z]/ && NF > 8 { footer = 1; print ".PP\n.nf" }
        footer { print roff($0); next }
        END { if (footer) print ".fi" }
        /^Options:/ { options = 1 }
        /^[A-Z].*:$/ { sub(/:$/, ""); printf ".SS %s\n", roff($0); next }
        /^  [^ ]/ {
            sub(/^  /, "")
            at = match($0, /  +/)
            if (length($0) > 28 && substr($0, 28, 1) == " " && !at) { at = 28; RLENGTH = 1 }
            printf ".TP\n.B %s\n", roff(at ? substr($0, 1, at - 1) : $0)
            if (at) print roff(substr($0, at + RLENGTH))
            next
        }
        /^ / { sub(/^ +/, ""); print roff($0) }'
    for below in $(printf '%s\n' "$help" |
        awk '/^[A-Z]/ { inside = /^Subcommands:/ } inside && /^  [a-z]/ { print $1 }'); do
        (page "$@" "$below")
    done
}

case $form in
    man)
        page
        printf '.SH FILES\nThe manual, with all exit codes, begins at share/brokersim/README.md'
        printf ' below the prefix of the installation.\n'
        ;;
    zsh)
        # The file is the body of a function that zsh loads at the first completion.
        printf '#compdef %s\nautoload -U +X bashcompinit && bashcompinit\n' "$name"
        "$program" --completion bash
        printf '_bash_complete -o default -F _%s\n' "$name"
        ;;
    *) "$program" --completion "$form" ;;
esac
