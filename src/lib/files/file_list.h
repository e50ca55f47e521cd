/*
 * file_list.h - which files of a work tree Strata maintains, and what it last saw in them.
 *
 * Each work tree has two lists in <home>. <home> is <state>/views for the tree that the state
 * belongs to, and <git directory of the tree>/strata-views for further work trees, so that it goes
 * with the tree when that is removed. A list is replaced by rename. Tabs separate the fields:
 *
 *   strata-files 1
 *   state <epoch, hex> <counter> <board ns> <checked ms>     what the views were last rendered from
 *   view <name> <subject> <flags> <rendering> <content> <stamp> <path>
 *   file <base> <last line> <content> <stamp> <path>
 *   held <base> <last line> <content> <stamp> <path>         a file that is as Git has put it there
 *   glob <directory ns> <pattern>
 *   end <number of lines between>
 *
 * rendering  hash of the block that was last written or recorded (view.h)
 * content    checksum of the whole file as it was last looked at, hex; 0: never; 1: not since a restore
 * stamp      <size> <inode> <mtime ns> <ctime ns> <when it was looked at, ns>
 * base       tracked file: what it shows (lib/files/tracked.h); empty: that is not known
 * last line  of that text, as "cut" names it (core/document.h)
 *
 * <home>/files has the views, <home>/tracked the rest: version 0.1.0 keeps all in the first, and
 * would write texts of its own into tracked files that it finds there. Its entries move to the
 * second list.
 *
 * A stamp is trusted only if the file last changed well before it was read. Within one tick of the
 * file system's clock, a second change would leave the same stamp.
 */
#ifndef ST_FILE_LIST_H
#define ST_FILE_LIST_H

#include "markdown/view_block.h"
#include "store/log/log.h"
#include "store/system/arena.h"
#include "store/system/file_replace.h"

/* Files of one work tree: each costs one stat(2) per command. */
#define ST_FILES_MAX 10000
/* A path is part of its entity's name. Bytes, without "file:". */
#define ST_FILE_PATH_MAX (ST_NAME_SIZE_MAX - 5)
/* How coarse a file system's clock may be: ext4 and similar ones use the timer tick.
 * Nanoseconds. */
#define ST_STAMP_GRAIN_NS (20 * 1000000)

#define ST_CONTENT_RESTORED 1

enum st_entry_kind { ST_ENTRY_VIEW, ST_ENTRY_FILE, ST_ENTRY_GLOB };

struct st_file_entry {
    enum st_entry_kind kind;
    const char *name, *subject; /* view */
    const char *path;           /* relative to the work tree; glob: the pattern */
    const char *base, *last;    /* file; never NULL */
    bool held;                  /* file: left as it is until it is edited */
    bool committed;             /* view: Git has the file; written after edits and by render only */
    char rendering[ST_BLOCK_HASH_SIZE];
    uint64_t content;
    struct st_file_stamp stamp;
    int64_t looked_ns; /* glob: change time of the directory */
    /* view: the log position of this process's last rendering; 0: none. Not saved. */
    uint64_t shown_epoch, shown_counter;
};

struct st_file_list {
    struct st_file_entry *list;
    size_t count, cap;
    uint64_t epoch, counter; /* of our log when the views were last rendered */
    uint64_t beside;         /* changes with the heartbeats and claims that views show */
    uint64_t checked_ms;
    struct st_arena arena;
};

void st_file_list_release(struct st_file_list *r);
/* Adds the entries stored in `path`. ST_OK, ST_NOT_FOUND, ST_DAMAGED, ST_VERSION, ... After an
 * error, the list is empty. */
enum st_code st_file_list_load(struct st_file_list *r, const char *path, struct st_fault *fault);
/* Writes the views, or all others. `flush`: entries were added or removed. */
enum st_code st_file_list_save(const struct st_file_list *r, const struct st_env *env,
                               const char *path, bool views, bool flush, struct st_fault *fault);
/* Strings are copied. NULL: out of memory. */
struct st_file_entry *st_file_list_add(struct st_file_list *r, const struct st_file_entry *entry);
void st_file_list_remove(struct st_file_list *r, struct st_file_entry *entry);

/* Whether the stamp proves that the file is unchanged since it was last read. */
bool st_entry_unchanged(const struct st_file_entry *e, const struct st_file_stamp *now);

#endif
