/*
 * client_homes.h - the one table of what may travel from each client's home folder.
 *
 * A home gains files with each release of its client, and most of them are state. So everything stays that the
 * row does not list as shared. A folder that has a client's files but is no home keeps only the named parts.
 */
#ifndef ST_CLIENT_HOMES_H
#define ST_CLIENT_HOMES_H

#include "engine/privacy/file_names.h"

/* The list of files stores these numbers, and a folder's signs have four bits for one. */
enum st_client_home {
    ST_HOME_UNDECIDED,
    ST_HOME_NONE,
    ST_HOME_OPENCLAW,
    ST_HOME_HERMES,
    ST_HOME_CLAUDE_CODE,
    ST_HOME_CODEX,
    ST_HOME_COPILOT,
    ST_HOME_GEMINI,
    ST_HOME_OPENCODE,
    ST_HOME_OPENCODE_DATA,
    ST_HOME_CURSOR,
    ST_HOME_AGENTS,
    ST_HOME_KINDS,
    ST_HOME_FIRST = ST_HOME_OPENCLAW
};

enum st_home_part {
    ST_HOME_PART_SHARED,
    ST_HOME_PART_SESSIONS,
    ST_HOME_PART_SCHEDULES,
    ST_HOME_PART_CONFIGURATION,
    ST_HOME_PART_LOCKS,
    ST_HOME_PART_DOWNLOADS,
    ST_HOME_PART_UNLISTED,
};

/* A list has spaces between its words, and may be NULL. A `*` matches within one name. */
struct st_home_row {
    const char *client;
    const char *places;     /* each begins with an environment variable */
    const char *usual_name; /* a pattern for the whole path */
    /* Each word lists files, with + between them. A workspace may have `hints` by chance, but not `proofs`. */
    const char *hints, *proofs;
    const char *shared, *sessions, *schedules, *configuration, *locks;
    const char *downloads; /* within `shared`: what the client fetches and removes by itself */
    const char *link;      /* its folder in Claude Code's home under `share --clients` */
    const char *cleanups;  /* folders that the client removes, or moves files into */
};

extern const struct st_home_row st_home_rows[ST_HOME_KINDS];

/* `path` is below the home, and ends with a slash if it is a folder. */
enum st_home_part st_home_part_of(enum st_client_home home, struct st_str path);
/* The same for Claude Code's home under `share --clients`. */
enum st_home_part st_linked_home_part_of(struct st_str path);
/* Whether this file of that home travels only if CLAUDE.md imports it. */
bool st_path_may_be_import(const char *path);
/* The name of the skill that the path is in, or is the link to, under `share --clients`. Empty: there is none. */
struct st_str st_skill_name_of(const char *path);
/* Whether a path is one of the `cleanups`, or is below one. */
bool st_is_in_cleanup_folder(struct st_str path);

#endif
