/* sqlite_steps.h - counts the rows that SQLite reads or writes. Link with --wrap=sqlite3_step. */
#ifndef SQLITE_STEPS_H
#define SQLITE_STEPS_H

#include <sqlite3.h>

static unsigned long steps;

int __real_sqlite3_step(sqlite3_stmt *s);
int __wrap_sqlite3_step(sqlite3_stmt *s);

int __wrap_sqlite3_step(sqlite3_stmt *s)
{
    steps++;
    return __real_sqlite3_step(s);
}

#endif
