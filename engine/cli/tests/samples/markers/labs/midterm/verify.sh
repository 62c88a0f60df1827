echo @exam-script@
