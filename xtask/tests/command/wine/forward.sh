# The Linux half of forward.c. Arguments: FOLDER-OF-STREAMS [NAME=VALUE]... PROGRAM [ARGUMENT]...
streams=$1
shift
# Wine has replaced or dropped these.
export PATH="$FORWARD_PATH" HOME="$FORWARD_HOME"
unset CARGO TMP TEMP
exec env "$@" <"$streams/stdin" >"$streams/stdout" 2>"$streams/stderr"
