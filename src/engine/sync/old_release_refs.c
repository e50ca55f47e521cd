/*
 * old_release_refs.c - two references that speak to releases before 0.4.0, which do not see renewed ones.
 *
 * The first has a later format, so their `sync` asks for an update. The second is an empty replica, so
 * their `init` does not found a second workspace. If two copies push them at once, one loses the race.
 */
#include "engine/sync/sync_internal.h"

#include <stdio.h>
#include <stdlib.h>

#define FIXED_DATE "2020-01-01T00:00:00Z"

/* `git mktree` ignores core.fsync, so we format the tree's one entry ourselves. */
static enum st_code make_tree(struct st_sync *y, const char *blob, char id[ST_OBJECT_ID_SIZE])
{
    char entry[ST_OBJECT_ID_SIZE] = "100644 strata";
    size_t size = strlen(entry) + 1;
    for (const char *digits = blob; *digits != '\0'; digits += 2) {
        const char byte[] = {digits[0], digits[1], '\0'};
        entry[size++] = (char)strtoul(byte, NULL, 16);
    }

    struct st_git_call call = {.args = ST_GIT_ARGS("hash-object", "-w", "-t", "tree", "--stdin"),
                               .input = {entry, size}};
    return st_git_make(&y->git, call, id);
}

enum st_code st_sync_constant_commit(struct st_sync *y, const char *manifest, const char *message,
                                     char id[ST_OBJECT_ID_SIZE])
{
    struct st_git_email address = st_git_fallback_email(y->log->identity.replica);
    const char *const author[] = {"GIT_AUTHOR_NAME=strata",
                                  "GIT_COMMITTER_NAME=strata",
                                  "GIT_AUTHOR_DATE=" FIXED_DATE,
                                  "GIT_COMMITTER_DATE=" FIXED_DATE,
                                  address.variable,
                                  NULL};
    char tree[ST_OBJECT_ID_SIZE];
    const char *const commit[] = {"commit-tree", tree, "-m", message, NULL};
    struct st_git_call blob = {.args = ST_GIT_ARGS("hash-object", "-w", "--no-filters", "--stdin"),
                               .input = st_str_of(manifest)};
    enum st_code code = st_git_make(&y->git, blob, id);
    if (code == ST_OK)
        code = make_tree(y, id, tree);
    struct st_git_call call = {.args = commit, .environment = author};
    return code == ST_OK ? st_git_make(&y->git, call, id) : code;
}

static enum st_code signpost_push(struct st_sync *y, uint64_t replica)
{
    char text[ST_MANIFEST_TEXT_SIZE] = "{\"format\":2}\n", id[ST_OBJECT_ID_SIZE], spec[160];
    struct st_manifest empty = {
        .workspace = y->log->identity.workspace, .replica = replica, .name = "signpost"};
    if (replica != ST_SIGNPOST_FIRST)
        st_manifest_format(&empty, text);
    enum st_code code = st_sync_constant_commit(y, text, "strata: needs 0.4.0 or later", id);
    if (code != ST_OK)
        return code;
    snprintf(spec, sizeof spec, "%s:" ST_REF_PREFIX "%s", id, st_ref_name(replica, 0).text);
    return st_sync_push_spec(y, spec);
}

enum st_code st_signposts_push(struct st_sync *y)
{
    enum st_code code = ST_OK;
    for (unsigned i = 0; code == ST_OK && i < ST_SIGNPOSTS; i++)
        if ((y->signposts & 1u << i) == 0)
            code = signpost_push(y, ST_SIGNPOST_FIRST + i);
    if (code == ST_OK)
        y->signposts = (1u << ST_SIGNPOSTS) - 1;
    return code;
}
