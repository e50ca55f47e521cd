/*
 * land_sign.c - signs the commits that are about to be published, if commit.gpgSign asks for that.
 *
 * A sandbox has no key, and a key may lock itself during a run. So worktrees and merges make unsigned
 * commits, and this step copies them after the check. A copy has the same tree, author and message, and
 * the copies of its parents. Commits that a remote or a tag has are never copied.
 */
#include "runner/merge_queue/lander.h"

#include "base/util/text_scan.h"
#include "engine/core/stored_phrases.h"

#include <stdlib.h>

/* Enough to type a passphrase or touch a key. Nobody answers such a prompt during an unattended run. */
#define SIGNING_MS_MAX 60000

struct commit_copy {
    const char **args; /* of commit-tree */
    size_t count, capacity;
    const char *author[4]; /* its environment */
    bool is_signed, has_new_parent;
};

/* The merge queue's own Git has signing switched off, and so has the environment of a worktree. */
static bool is_wanted(struct land_git *g)
{
    static const char *const without_overrides[] = {"GIT_CONFIG_PARAMETERS=", NULL};
    struct st_git *git = land_root(g);
    git->manner = ST_GIT_FOR_RECORDS;
    git->environment = without_overrides;
    return st_git_ask(git, &g->out, "config", "--bool", "commit.gpgSign") &&
           st_text_starts(st_buf_str(&g->out), "true");
}

static const char *text_of(struct land_git *g, const char *prefix, struct st_str text)
{
    return land_format(g, "%s%.*s", prefix, (int)text.n, text.p);
}

static void add_argument(struct commit_copy *copy, const char *argument)
{
    out_need_memory(st_grow(&copy->args, &copy->capacity, copy->count + 1, sizeof *copy->args));
    copy->args[copy->count++] = argument;
}

static void read_header(struct land_git *g, const json_t *copies, struct st_str line,
                        struct commit_copy *copy)
{
    if (st_take_text(&line, "tree ")) {
        add_argument(copy, text_of(g, "", line));
    } else if (st_take_text(&line, "parent ")) {
        const char *parent = text_of(g, "", line);
        const char *copied = json_string_value(json_object_get(copies, parent));
        copy->has_new_parent |= copied != NULL;
        add_argument(copy, "-p");
        add_argument(copy, copied != NULL ? copied : parent);
    } else if (st_take_text(&line, "author ")) {
        copy->author[0] = text_of(g, "GIT_AUTHOR_NAME=", st_take_until(&line, '<'));
        copy->author[1] = text_of(g, "GIT_AUTHOR_EMAIL=", st_take_until(&line, '>'));
        copy->author[2] = text_of(g, "GIT_AUTHOR_DATE=@", st_line_trim(line));
    } else if (st_take_text(&line, "gpgsig")) {
        copy->is_signed = true;
    }
}

static bool make_copy(struct land_git *g, const struct commit_copy *copy, struct st_str message)
{
    struct st_git *git = land_root(g);
    git->local_ms = SIGNING_MS_MAX;
    struct st_git_call call = {.args = copy->args, .environment = copy->author, .input = message};
    return st_git_do_call(git, call) || land_trouble(g, ST_PHRASE_CANNOT_SIGN ": %s", g->trouble);
}

/* Adds its copy to `copies`, unless it needs none. */
static bool sign_commit(struct land_git *g, const struct land_merge *m, const char *commit,
                        json_t *copies)
{
    if (!st_git_do(land_root(g), "cat-file", "commit", commit))
        return false;

    struct commit_copy copy = {0};
    add_argument(&copy, "commit-tree");
    add_argument(&copy, "--gpg-sign");
    struct st_str rest = st_str_of(land_format(g, "%s", g->out.p));
    for (struct st_str line; st_line_next(&rest, &line) && line.n > 0;)
        read_header(g, copies, line, &copy);
    add_argument(&copy, NULL);

    bool is_done = copy.is_signed && !copy.has_new_parent;
    if (!is_done) {
        bool is_shared_tip = m->is_shared && strcmp(commit, m->result.text) == 0;
        bool needs_trailer = is_shared_tip && (strcmp(commit, m->commit) == 0 ||
                                               json_object_get(copies, m->commit) != NULL);
        is_done =
            (!needs_trailer || land_add_trailer(g, m->commit, &rest)) && make_copy(g, &copy, rest);
        if (is_done)
            out_need_memory(
                json_object_set_new(copies, commit, json_string(land_git_hash(g, 0).text)) == 0);
    }
    free(copy.args);
    return is_done;
}

static void follow_copy(const json_t *copies, struct land_hash *commit)
{
    const char *copied = json_string_value(json_object_get(copies, commit->text));
    if (copied != NULL)
        (void)snprintf(commit->text, sizeof commit->text, "%s", copied);
}

bool land_sign(struct land_git *g, struct land_merge *m, struct land_hash *ancestor)
{
    if (!is_wanted(g))
        return land_git_answered(g);
    if (!st_git_do(land_root(g), "rev-list", "--reverse", "--topo-order", m->result.text, "--not",
                   m->base, "--remotes", "--tags", "--"))
        return false;

    json_auto_t *copies = json_object();
    for (struct st_str rest = st_str_of(land_format(g, "%s", g->out.p)); rest.n > 0;)
        if (!sign_commit(g, m, text_of(g, "", st_take_until(&rest, '\n')), copies))
            return false;

    follow_copy(copies, &m->result);
    if (ancestor != NULL)
        follow_copy(copies, ancestor);
    return true;
}
