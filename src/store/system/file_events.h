/* file_events.h - waiting for changes in directories. A function that fails sets errno. */
#ifndef ST_FILE_EVENTS_H
#define ST_FILE_EVENTS_H

#include <stdbool.h>

enum st_file_events {
    ST_EVENTS_NAMES,    /* an entry comes or goes */
    ST_EVENTS_EDITS,    /* the same, or a file is written */
    ST_EVENTS_REPLACED, /* a file is renamed into the directory */
    ST_EVENTS_GROWTH,   /* a file is created or written */
};

/* Returns a descriptor that events make readable, or -1. */
int st_file_events_open(void);
/* Follows no symbolic link. */
bool st_file_events_add(int fd, const char *dir, enum st_file_events events);
/* Reads what is there. *lost: events were lost; *moved: a directory came or went. */
void st_file_events_drain(int fd, bool *lost, bool *moved);

#endif
