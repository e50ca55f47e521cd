/* git_span.c - see git_span.h. */
#include "git/git_span.h"

#include "git/git_internal.h"

#include <stdio.h>
#include <stdlib.h>

/* The start of a script that needs an index of its own. */
#define WITH_OWN_INDEX                                                                             \
    "dir=$(mktemp -d) || exit\n"                                                                   \
    "trap 'rm -rf \"$dir\"' EXIT\n"                                                                \
    "trap 'exit 1' TERM PIPE\n"                                                                    \
    "export GIT_INDEX_FILE=\"$dir/index\"\n"

/* Git prints " 2 files changed, 3 insertions(+), 1 deletion(-)", and leaves out a zero. */
void st_git_span_count(struct st_git *g, strata_span *span)
{
    const char *const args[] = {"diff-tree", "-r", "-M", "--shortstat", span->from, span->to, NULL};
    char line[128];
    if (st_git_line(g, args, line, sizeof line) != ST_OK)
        return;

    for (struct st_str rest = st_str_of(line); rest.n > 0;) {
        char *unit;
        uint64_t count = strtoull(st_take_until(&rest, ',').p, &unit, 10);
        struct st_str word = st_str_of(unit);
        if (st_take_text(&word, " file"))
            span->files = count;
        else if (st_take_text(&word, " insertion"))
            span->added = count;
        else
            span->removed = count;
    }
}

enum st_code st_git_span_as_commit(struct st_git *g, const strata_span *span, const char *message,
                                   char commit[ST_OBJECT_ID_SIZE])
{
    char files[ST_OBJECT_ID_SIZE + 8];
    (void)snprintf(files, sizeof files, "%s^{tree}", span->to);

    const char *const args[] = {"commit-tree", "--no-gpg-sign", "-p", span->from, files, NULL};
    struct st_git_call call = {
        .args = args, .input = st_str_of(message), .environment = st_git_fallback_identity};
    return st_git_make(g, call, commit);
}

enum st_code st_git_snapshot(struct st_git *g, char commit[ST_OBJECT_ID_SIZE])
{
    /* A copy of the tree's index spares Git the reading of each file. */
    struct st_git_call call = {
        .name = "add",
        .args = (const char *const[]){"Uncommitted work", NULL},
        .environment = st_git_fallback_identity,
        .script =
            "own=$(git rev-parse --git-path index) || exit\n" WITH_OWN_INDEX
            "cp -p \"$own\" \"$GIT_INDEX_FILE\" && git add --all && files=$(git write-tree) &&\n"
            "git commit-tree --no-gpg-sign -m \"$1\" -p HEAD \"$files\""};
    return st_git_make(g, call, commit);
}

/* --- for a person ----------------------------------------------------------------------------- */

static const char **command_in(const char *dir, const char *const *args, struct st_arena *memory)
{
    size_t count = 0;
    while (args[count] != NULL)
        count++;

    const char *const start[] = {"git", "-C", dir};
    const char **argv = st_arena_take(memory, sizeof start + (count + 1) * sizeof *args);
    if (argv == NULL)
        return NULL;

    memcpy(argv, start, sizeof start);
    memcpy(argv + sizeof start / sizeof *start, args, (count + 1) * sizeof *args);
    return argv;
}

void st_git_become(const char *dir, const char *const *args)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    const char **argv = command_in(dir, args, &memory);
    if (argv != NULL)
        st_process_replace(argv);
}

int st_git_stream(const char *dir, const char *const *args,
                  void (*take)(void *arg, int stream, struct st_str bytes), void *arg)
{
    ST_AUTO(st_arena_reset) struct st_arena memory = {0};
    struct st_process git = {.argv = command_in(dir, args, &memory), .take = take, .arg = arg};
    return git.argv != NULL ? st_process_run(&git) : -1;
}
