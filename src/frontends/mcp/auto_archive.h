/* auto_archive.h - starts the automatic rule, after a command or a tool call. */
#ifndef ST_AUTO_ARCHIVE_H
#define ST_AUTO_ARCHIVE_H

#include "strata.h"

/* What the last run printed, in the state directory. */
#define AUTO_ARCHIVE_OUTPUT "archive-rule.out"

/* If the rule is due, runs `strata archive` in the background. `s` may be NULL. */
void auto_archive(strata *s);

#endif
