/*
 * missing_lines.h - the two values of the conflict that asks about lines missing from a view.
 *
 * They read like words for people, but they are stored in records, and programs pass them to
 * strata_resolve(). So they are codes, and can never change.
 */
#ifndef ST_CORE_MISSING_LINES_H
#define ST_CORE_MISSING_LINES_H

#define ST_MISSING_KEEP "keep them"
/* The value begins with this. Then ": " and a quotation of the lines follow. */
#define ST_MISSING_REMOVE "remove them"

#endif
