
# The running lab knows the questions and their candidates.
function __labkit_answers
    set -l words (commandline -opc)
    set -l partial (commandline -ct)
    set -e words[1..2]
    command labkit answer --complete -- $words "$partial" 2>/dev/null
end
complete -c labkit -n '__fish_seen_subcommand_from answer' -f -a '(__labkit_answers)'
