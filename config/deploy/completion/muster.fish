# Fish completion for muster. Where muster offers nothing, Fish completes file names.
function __muster_complete
    set -l words (commandline -opc)
    set -l typed (commandline -ct)
    $words[1] --complete $words[2..] "$typed" 2>/dev/null | string match -r '.+'
end
complete -c muster -n '__muster_complete >/dev/null' -f -a '(__muster_complete)'
