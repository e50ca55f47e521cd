# Commands that protect data do no harm, and report what is true.
