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

/* All zero: closed. */
struct st_file_watch {
    bool open;
    bool may_lag; /* nobody is waiting for the events, so a system that polls may look less often */
    /* private */
    int fd;                       /* if the kernel reports events */
    struct st_polled_dir *polled; /* otherwise */
};

bool st_file_watch_open(struct st_file_watch *w);
void st_file_watch_close(struct st_file_watch *w);
/* Follows no symbolic link. */
bool st_file_watch_add(struct st_file_watch *w, const char *dir, enum st_file_events events);
/* 1: there are events; 0: `ms` have passed (-1: no limit); -1: a signal came. */
int st_file_watch_wait(struct st_file_watch *w, int ms);
/* Reads what is there. *lost: events were lost; *moved: a directory came or went. */
void st_file_watch_drain(struct st_file_watch *w, bool *lost, bool *moved);

#endif
