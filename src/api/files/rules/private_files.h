/*
 * private_files.h - fingerprints of the private files, by which copy_holds.c knows them under other names.
 *
 * A file is private if it is excepted, ignored, named like credentials, erased or on hold. A fingerprint outlives
 * its file, because a rename is seen only afterwards. All worktrees of a replica use <state>/views/private, which
 * is in no record and no backup. It has fingerprints as they are in memory, oldest first, and then their checksum.
 */
#ifndef ST_PRIVATE_FILES_H
#define ST_PRIVATE_FILES_H

#include "api/files/list/worktree.h"
#include "api/files/rules/line_sketch.h"

/* The store has these numbers. */
enum st_private_kind {
    ST_PRIVATE_NAMED = 1, /* by an exception, an erasure, or a name for credentials */
    ST_PRIVATE_IGNORED,
    ST_PRIVATE_HELD_COPY,
    ST_PRIVATE_HELD_ARCHIVE,
    ST_PRIVATE_HELD_SECRET, /* only its name counts, because the screen finds the secret in any copy */
    ST_PRIVATE_MAIN_TREE, /* these two are no files: they tell the worktrees of each other */
    ST_PRIVATE_LINKED_TREE,
};

/* What a rename keeps. Inode numbers are reused, so all is 0 on a file system without birth times. */
struct st_file_identity {
    uint64_t inode_key;
    uint64_t place_key; /* its name within the inode of its folder; it survives a save by rename */
    uint64_t birth_ns;
};

/* A fingerprint covers so many bytes of a file. */
#define ST_FINGERPRINT_START_SIZE (64 * 1024)

struct st_fingerprint {
    struct st_file_identity identity;
    uint64_t stamp_key;               /* 0: read the file again */
    uint64_t size, checksum, end_key; /* of the start of its text */
    struct st_sketch sketch;          /* of the same */
    int64_t ctime_ns;
    uint64_t hold_ended_ns; /* 0: it has not */
    uint32_t record_size;   /* with the padded path */
    uint8_t kind;
    bool is_root; /* a rule covers this very path, so a survey starts here */
    bool is_folder;
    bool is_current; /* during a survey: it has seen the file like this */
    char path[];     /* without a final slash */
};

enum st_survey_depth {
    ST_SURVEY_NONE,    /* only loads the store */
    ST_SURVEY_CHANGED, /* the known roots, without the content of unchanged folders */
    ST_SURVEY_KNOWN,   /* all below the known roots */
    ST_SURVEY_ALL,     /* finds the roots anew, and may run Git */
};

/* Outside a read: brings the store up to date, and leaves it in s->files->privacy.fingerprints. */
int st_private_files_survey(strata *s, enum st_survey_depth depth);
/* Tells the next survey of a name that the scan has skipped for this reason. */
void st_private_files_note(strata *s, const char *path, const char *reason);
/* Before the lock is released: surveys what may have changed. */
void st_private_files_end(strata *s);
/* An idle update does not look at private files, so each sync and the service call this. Needs no lock. */
void st_private_files_refresh(strata *s, enum st_survey_depth depth);

/* The one after `last`, or the first for NULL. NULL: there is no more. */
struct st_fingerprint *st_fingerprint_next(const strata *s, const struct st_fingerprint *last);
bool st_fingerprint_starts(const struct st_fingerprint *print, struct st_str text);
struct st_file_identity st_file_identity_of(strata *s, const char *root, struct st_str path);
bool st_file_identity_matches(struct st_file_identity a, struct st_file_identity b);

#endif
