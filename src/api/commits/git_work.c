/* git_work.c - see git_work.h. */
#include "api/commits/git_work.h"

#include "api/commits/change_record.h"
#include "base/git/git_layout.h"
#include "base/os/file_replace.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"

#include <stdlib.h>

/* In how many of the target's last commits we look for trailers. */
#define TRAILERS_SEARCHED "--max-count=2000"
#define TRAILER_AS_NOTE   ("--format=%(trailers:key=" ST_GIT_TRAILER ",valueonly,separator=%x0a) %H")
/* Of a lander's notes: about 100,000 landings. Bytes. */
#define NOTES_SIZE_MAX (16u * 1024 * 1024)

struct object_id {
    char text[ST_OBJECT_ID_SIZE];
};

static struct object_id id_of(struct st_str text)
{
    struct object_id id;
    (void)snprintf(id.text, sizeof id.text, "%.*s", (int)text.n, text.p);
    return id;
}

/* --- what commits have become ----------------------------------------------------------------- */

struct notes_search {
    const char *common_dir;
    struct st_buf *notes;
    struct st_fault *failure;
};

static int add_notes_of_lander(void *arg, const char *name)
{
    const struct notes_search *search = arg;
    struct st_fault fault;
    struct st_pathname path =
        st_path_in(search->common_dir, ST_GIT_LANDERS_DIR "/%s/" ST_GIT_LANDED_NOTES, name);

    ST_AUTO(st_buf_release) struct st_buf one = st_buf_new();
    enum st_code code = st_file_get(path.text, NOTES_SIZE_MAX, &one, NULL, &fault);
    if (code == ST_OK)
        st_buf_add_str(search->notes, st_buf_str(&one));
    else if (code != ST_NOT_FOUND)
        *search->failure = fault;
    st_buf_add_char(search->notes, '\n');
    return 0;
}

/* Lines "COMMIT RESULT". A result is noted before it lands, so some have never landed. */
static enum st_code read_notes(struct st_git *g, const struct st_git_work_query *query,
                               struct st_buf *notes)
{
    const struct st_env *env = st_env_posix();
    struct notes_search search = {st_git_history_dir(query), notes, &g->unanswered};
    (void)env->list(env->ctx, st_path_in(search.common_dir, ST_GIT_LANDERS_DIR).text,
                    add_notes_of_lander, &search);
    if (st_git_answered(g) != ST_OK)
        return g->fault->code;

    bool is_remote = strncmp(query->ref, "refs/remotes/", strlen("refs/remotes/")) == 0;
    const char *const args[] = {
        "log", "--no-show-signature", TRAILERS_SEARCHED, TRAILER_AS_NOTE, query->tip, "--", NULL};
    if (is_remote)
        return st_git_must(g, &(struct st_git_call){.args = args, .out = notes});
    return notes->failed ? st_fail(g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

enum st_code st_git_work_landed_as(struct st_git *g, const struct st_git_work_query *query,
                                   char result[ST_OBJECT_ID_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf notes = st_buf_new();
    enum st_code code = read_notes(g, query, &notes);
    if (code != ST_OK)
        return code;

    for (struct st_str rest = st_buf_str(&notes); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (!st_str_equal(st_take_until(&line, ' '), st_str_of(query->commit)))
            continue;

        struct object_id noted = id_of(line);
        if (st_object_id_valid(noted.text) && st_git_is_ancestor(g, noted.text, query->tip)) {
            memcpy(result, noted.text, ST_OBJECT_ID_SIZE);
            return ST_OK;
        }
    }
    return st_git_answered(g) == ST_OK ? ST_NOT_FOUND : g->fault->code;
}

/* --- the commits that the target lacks -------------------------------------------------------- */

struct new_commit {
    struct st_str id, parents, identity;
    bool is_left_out;
    bool is_covered; /* by a newer one that is left out */
    bool amends_former;
};

/* The scopes of the map. Each value is an index plus one. */
enum { CANDIDATE_BY_ID, FORMER_BY_ID, FORMER_BY_IDENTITY };

struct work_survey {
    struct st_git *git;
    const struct st_git_work_query *query;
    struct st_buf listed, former, notes;
    struct new_commit *candidates; /* each before its parents */
    size_t count;
    bool has_former;
    struct st_map map;
};

static void survey_release(struct work_survey *s)
{
    st_buf_release(&s->listed);
    st_buf_release(&s->former);
    st_buf_release(&s->notes);
    free(s->candidates);
    (void)st_map_release(&s->map);
}

static struct new_commit *candidate_of(const struct work_survey *s, struct st_str id)
{
    size_t place = st_map_get(&s->map, CANDIDATE_BY_ID, id);
    return place != 0 ? &s->candidates[place - 1] : NULL;
}

static enum st_code list_candidates(struct work_survey *s)
{
    if (!st_git_read(s->git, &s->listed, "log", "--no-show-signature", "--topo-order",
                     ("--format=%H%x09%P%x09" ST_GIT_IDENTITY_FORMAT), s->query->commit, "--not",
                     s->query->tip, "--"))
        return s->git->fault->code;

    size_t line_count = 0;
    for (struct st_str rest = st_buf_str(&s->listed); rest.n > 0; line_count++)
        (void)st_take_until(&rest, '\n');
    s->candidates = calloc(line_count + 1, sizeof *s->candidates);
    if (s->candidates == NULL)
        return st_fail(s->git->fault, ST_NO_MEMORY, "out of memory");

    for (struct st_str rest = st_buf_str(&s->listed); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct new_commit *c = &s->candidates[s->count++];
        c->id = st_take_until(&line, '\t');
        c->parents = st_take_until(&line, '\t');
        c->identity = line;
        *st_map_at(&s->map, CANDIDATE_BY_ID, c->id) = s->count;
    }
    return ST_OK;
}

/* --- those that are left out ------------------------------------------------------------------ */

static enum st_code leave_out_former(struct work_survey *s)
{
    enum st_code code = st_git_former_commits(s->git, s->query, &s->former);
    for (struct st_str rest = st_buf_str(&s->former); code == ST_OK && rest.n > 0;) {
        size_t offset = (size_t)(rest.p - s->former.p);
        struct st_str line = st_take_until(&rest, '\n');
        struct st_str id = st_take_until(&line, ' ');
        *st_map_at(&s->map, FORMER_BY_ID, id) = offset + 1;
        *st_map_at(&s->map, FORMER_BY_IDENTITY, line) = offset + 1;

        struct new_commit *c = candidate_of(s, id);
        if (c != NULL)
            c->is_left_out = s->has_former = true;
    }
    return code;
}

static enum st_code leave_out_landed(struct work_survey *s)
{
    enum st_code code = read_notes(s->git, s->query, &s->notes);
    for (struct st_str rest = st_buf_str(&s->notes); code == ST_OK && rest.n > 0;) {
        struct st_str result = st_take_until(&rest, '\n');
        struct new_commit *c = candidate_of(s, st_take_until(&result, ' '));
        if (c == NULL || c->is_left_out || !st_object_id_valid(id_of(result).text))
            continue;

        bool was_there = st_map_get(&s->map, FORMER_BY_ID, result) != 0;
        c->is_left_out = was_there || st_git_is_ancestor(s->git, id_of(result).text, s->query->tip);
        s->has_former |= was_there;
    }
    return code;
}

static bool list_paths(struct work_survey *s, struct st_str commit, struct st_buf *out)
{
    return st_git_read(s->git, out, "diff-tree", "-r", "-z", "--root", "--no-commit-id",
                       "--name-only", "--no-renames", id_of(commit).text) ||
           st_git_no_answer(s->git, NULL);
}

/* Git sorts both lists in the same way, by their bytes. */
static size_t count_shared_paths(struct st_str ours, struct st_str theirs)
{
    size_t count = 0;
    while (ours.n > 0 && theirs.n > 0) {
        int order = strcmp(ours.p, theirs.p);
        count += order == 0;
        if (order <= 0)
            (void)st_take_until(&ours, '\0');
        if (order >= 0)
            (void)st_take_until(&theirs, '\0');
    }
    return count;
}

/* An amend keeps the parents, and changes the files. */
static bool is_amend_of(struct work_survey *s, const struct new_commit *c, const char *original)
{
    ST_AUTO(st_buf_release) struct st_buf parents = st_buf_new();
    if (!st_git_read(s->git, &parents, "log", "-1", "--no-show-signature", "--format=%P", original,
                     "--"))
        return st_git_no_answer(s->git, NULL);

    struct st_str lines = st_buf_str(&parents);
    return st_str_equal(st_take_until(&lines, '\n'), c->parents) &&
           !st_git_ask(s->git, NULL, "diff-tree", "--quiet", original, id_of(c->id).text);
}

enum likeness { IS_UNLIKE, IS_COPY, IS_AMENDED };

/* Two commits may have the same author, second and subject by chance. So their paths count too: a rebase
 * only drops some, and an amend keeps some. */
static enum likeness likeness_to_former(struct work_survey *s, const struct new_commit *c)
{
    size_t place = st_map_get(&s->map, FORMER_BY_IDENTITY, c->identity);
    if (place == 0)
        return IS_UNLIKE;

    const char *line = s->former.p + place - 1;
    struct st_str former = {line, strcspn(line, " ")};

    /* A script makes several commits in a second, and none is a copy of its own ancestor. */
    if (st_git_is_ancestor(s->git, id_of(former).text, id_of(c->id).text))
        return IS_UNLIKE;

    ST_AUTO(st_buf_release) struct st_buf copied = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf original = st_buf_new();
    if (!list_paths(s, c->id, &copied) || !list_paths(s, former, &original))
        return IS_UNLIKE;

    struct st_str ours = st_buf_str(&copied);
    size_t shared = count_shared_paths(ours, st_buf_str(&original));
    if (shared > 0 && is_amend_of(s, c, id_of(former).text))
        return IS_AMENDED;
    return shared == count_shared_paths(ours, ours) ? IS_COPY : IS_UNLIKE;
}

static bool stands_on_own_work(const struct work_survey *s, const struct new_commit *c)
{
    for (struct st_str parents = c->parents; parents.n > 0;) {
        const struct new_commit *parent = candidate_of(s, st_take_until(&parents, ' '));
        if (parent != NULL && !parent->is_left_out)
            return true;
    }
    return false;
}

/* A rebase keeps the order, so its copies lie below the agent's work. One above it was picked on purpose. */
static void leave_out_copies(struct work_survey *s)
{
    for (size_t i = s->count; i-- > 0;) {
        struct new_commit *c = &s->candidates[i];
        if (c->is_left_out || stands_on_own_work(s, c))
            continue;

        enum likeness likeness = likeness_to_former(s, c);
        c->is_left_out = likeness == IS_COPY;
        c->amends_former = likeness == IS_AMENDED;
        s->has_former |= c->is_left_out;
    }
}

static void leave_out_ancestors(struct work_survey *s)
{
    for (size_t i = 0; i < s->count; i++) {
        const struct new_commit *c = &s->candidates[i];
        for (struct st_str parents = c->parents; c->is_left_out && parents.n > 0;) {
            struct new_commit *parent = candidate_of(s, st_take_until(&parents, ' '));
            if (parent != NULL)
                parent->is_left_out = parent->is_covered = true;
        }
    }
}

static enum st_code sum_up(const struct work_survey *s, struct st_git_work *out)
{
    out->stands_on_former = s->has_former;
    for (size_t i = 0; i < s->count; i++) {
        const struct new_commit *c = &s->candidates[i];
        if (!c->is_left_out) {
            bool is_merge = c->parents.n > c->id.n;
            out->count++;
            out->amends_former |= c->amends_former;
            out->has_root |= c->parents.n == 0;
            out->has_merges |= is_merge;
            out->plain_count += !is_merge;
        } else if (!c->is_covered && out->left_out_count < ST_GIT_LEFT_OUT_MAX) {
            memcpy(out->left_out[out->left_out_count++], id_of(c->id).text, ST_OBJECT_ID_SIZE);
        } else if (!c->is_covered) {
            return st_fail(s->git->fault, ST_LIMIT,
                           "the commit merges more than %d lines of history that were removed from "
                           "the target branch",
                           ST_GIT_LEFT_OUT_MAX);
        }
    }
    return ST_OK;
}

static enum st_code survey(struct work_survey *s, struct st_git_work *out)
{
    enum st_code code = list_candidates(s);
    if (code != ST_OK || s->count == 0)
        return code;

    code = leave_out_former(s);
    if (code == ST_OK)
        code = leave_out_landed(s);
    if (code != ST_OK)
        return code;

    leave_out_ancestors(s);
    leave_out_copies(s);
    leave_out_ancestors(s);
    return s->map.failed ? st_fail(s->git->fault, ST_NO_MEMORY, "out of memory") : sum_up(s, out);
}

/* --- where the work starts -------------------------------------------------------------------- */

/* Most work stands on one commit of the target, and then no process is needed. */
static void find_fork(const struct work_survey *s, char fork[ST_OBJECT_ID_SIZE])
{
    size_t count = 0;
    for (size_t i = 0; i < s->count; i++) {
        for (struct st_str parents = s->candidates[i].parents; parents.n > 0;) {
            struct st_str parent = st_take_until(&parents, ' ');
            if (candidate_of(s, parent) == NULL)
                count += st_take_id(&parent, ' ', fork);
        }
    }

    if (count != 1 && !st_git_merge_base(s->git, s->query->commit, s->query->tip, fork))
        fork[0] = '\0';
}

static bool is_below(const struct work_survey *s, const char *commit, const char *tip)
{
    return commit[0] != '\0' && st_git_is_ancestor(s->git, commit, tip);
}

static const char *start_of(const struct work_survey *s, const struct st_git_work *work)
{
    const struct st_bases *record = s->query->record;
    if (work->count > 0 || record == NULL) {
        /* Work that has merged the target stands on that, unless it still has what was taken off. */
        bool has_followed = work->has_merges && !work->stands_on_former;
        return work->left_out_count > 0 && !has_followed ? work->left_out[0] : work->fork;
    }

    /* All of the work has reached the target since the hand-in, so only the record tells. */
    const char *commit = s->query->commit;
    bool is_merged = s->count == 0 && is_below(s, record->fork, commit);
    const char *fork = is_merged ? record->fork : work->fork;
    const char *left_out = record->left_out[0];
    return is_below(s, left_out, commit) && !is_below(s, left_out, fork) ? left_out : fork;
}

enum st_code st_git_work_find(struct st_git *g, const struct st_git_work_query *query,
                              struct st_git_work *out)
{
    struct work_survey s = {.git = g,
                            .query = query,
                            .listed = st_buf_new(),
                            .former = st_buf_new(),
                            .notes = st_buf_new()};
    *out = (struct st_git_work){0};

    enum st_code code = survey(&s, out);
    if (code == ST_OK) {
        find_fork(&s, out->fork);
        memcpy(out->start, start_of(&s, out), sizeof out->start);
    }
    survey_release(&s);
    if (code == ST_OK)
        return st_git_answered(g);

    st_git_no_answer(g, query->commit, query->tip);
    return code;
}
