true @script-of-hidden-check@
