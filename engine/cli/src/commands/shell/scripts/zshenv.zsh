# ZDOTDIR is labkit's folder until zsh has found the .zshrc in it. The student's .zshenv may choose another folder.
__labkit_folder=$ZDOTDIR
ZDOTDIR=${LABKIT_ZDOTDIR:-$HOME}
unset LABKIT_ZDOTDIR
if [[ -r $ZDOTDIR/.zshenv ]]; then source "$ZDOTDIR/.zshenv"; fi
__labkit_zdotdir=${ZDOTDIR:-$HOME}
if [[ -o interactive ]]; then ZDOTDIR=$__labkit_folder; fi
