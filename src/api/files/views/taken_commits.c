/* taken_commits.c - see taken_commits.h. */
#include "api/files/views/taken_commits.h"

#include "api/files/git/commit_receipts.h"
#include "api/files/recording/appending.h"
#include "api/files/versions/save_texts.h"
#include "api/files/views/adopted_layout.h"
#include "api/files/views/views.h"
#include "engine/core/own_entities.h"

#include <inttypes.h>
#include <stdio.h>

#define COMMITTERS   "committers"
#define SHARED_SINCE "shared since"
#define TAKEN        "taken"
#define FAILED       "failed"
#define REPORTED     "reported"

struct set_text {
    char text[ST_OBJECT_ID_SIZE + 8];
};

static struct set_text commit_set(const struct st_queue_commit *commit)
{
    struct set_text name;
    snprintf(name.text, sizeof name.text, "commit %.*s", (int)commit->id.n, commit->id.p);
    return name;
}

static struct set_text patch_set(struct st_queue_change change)
{
    struct st_str time = change.commit->authored;
    uint64_t patch = st_lines_sum(change.after) - st_lines_sum(change.before);
    struct set_text name;
    snprintf(name.text, sizeof name.text, "patch %016" PRIx64, st_checksum(time.p, time.n) + patch);
    return name;
}

static struct set_text text_set(struct st_str text)
{
    struct set_text name;
    snprintf(name.text, sizeof name.text, "text %016" PRIx64, st_checksum(text.p, text.n));
    return name;
}

static struct set_text committer_member(struct st_str address)
{
    struct set_text member;
    snprintf(member.text, sizeof member.text, "%016" PRIx64, st_checksum(address.p, address.n));
    return member;
}

static struct st_attribute read_set(struct st_view_call *c, const char *name)
{
    struct st_attribute set = {0};
    st_view_check(c, st_attribute_read(c->src->kv, ST_STR(ST_LAYOUT_ENTITY), st_str_of(name),
                                       &c->scratch, &set));
    return set;
}

static bool has_member(struct st_attribute set, const char *member)
{
    for (size_t i = 0; i < set.count; i++)
        if (st_str_equal(set.items[i].value, st_str_of(member)))
            return true;
    return false;
}

int st_commit_facts_read(strata *s, const struct st_queue_commit *commit,
                         struct st_commit_facts *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(s, "");
    struct st_view_call call = st_view_call_begin(&source, NULL);
    struct st_attribute set = read_set(&call, commit_set(commit).text);
    *out = (struct st_commit_facts){.is_taken = set.present};
    out->awaits_report = has_member(set, FAILED) && !has_member(set, REPORTED);

    set = read_set(&call, COMMITTERS);
    out->has_address_of_replica = has_member(set, committer_member(commit->committer).text);

    set = read_set(&call, SHARED_SINCE);
    for (size_t i = 0; i < set.count; i++) {
        struct st_str digits = set.items[i].value;
        uint64_t since_s;
        if (st_take_decimal(&digits, UINT32_MAX, &since_s) && since_s <= commit->time_s)
            out->is_since_sharing = true;
    }
    return st_lib_end_with(s, st_view_call_end(&call));
}

static int add_member(strata *s, const char *set, const char *member)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    size_t written;
    if (!st_layout_member_add(&ops, set, st_str_of(member)))
        return st_lib_no_memory(s);
    return st_files_append(s, &ops, &written);
}

int st_taken_add_commit(strata *s, struct st_queue_change change)
{
    ST_AUTO(st_file_ops_release) struct st_file_ops ops = {0};
    size_t written;
    if (!st_layout_member_add(&ops, commit_set(change.commit).text, ST_STR(TAKEN)) ||
        !st_layout_member_add(&ops, patch_set(change).text, change.commit->id))
        return st_lib_no_memory(s);
    return st_files_append(s, &ops, &written);
}

int st_taken_add_failure(strata *s, const struct st_queue_commit *commit)
{
    return add_member(s, commit_set(commit).text, FAILED);
}

int st_taken_add_report(strata *s, const struct st_queue_commit *commit)
{
    return add_member(s, commit_set(commit).text, REPORTED);
}

int st_taken_add_committer(strata *s, struct st_str address)
{
    return add_member(s, COMMITTERS, committer_member(address).text);
}

/* The others must know the address before the first commit, which may overtake its records. */
static int announce_replica(strata *s, uint64_t now_s)
{
    char text[ST_PATH_SIZE];
    snprintf(text, sizeof text, "%" PRIu64, now_s);
    int code = add_member(s, SHARED_SINCE, text);

    struct st_git git;
    struct st_fault ignored;
    st_git_init_at(&git, ST_GIT_AS_PERSON, s->files->root, &ignored);
    if (code != STRATA_OK ||
        st_git_line(&git, ST_GIT_ARGS("var", "GIT_COMMITTER_IDENT"), text, sizeof text) != ST_OK)
        return code;

    struct st_str identity = st_str_of(text);
    (void)st_take_until(&identity, '<');
    return st_taken_add_committer(s, st_take_until(&identity, '>'));
}

static int read_has_set(strata *s, const char *name, bool *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(s, "");
    struct st_view_call call = st_view_call_begin(&source, NULL);
    *out = read_set(&call, name).present;
    return st_lib_end_with(s, st_view_call_end(&call));
}

int st_taken_add_replica(strata *s, uint64_t now_s, bool *is_joining)
{
    int code = read_has_set(s, SHARED_SINCE, is_joining);
    return code == STRATA_OK ? announce_replica(s, now_s) : code;
}

static int add_once(strata *s, struct set_text name, bool *was_listed)
{
    int code = read_has_set(s, name.text, was_listed);
    if (code != STRATA_OK || *was_listed)
        return code;
    return add_member(s, name.text, TAKEN);
}

int st_taken_add_text(strata *s, struct st_str text)
{
    bool was_listed = false;
    return add_once(s, text_set(text), &was_listed);
}

int st_taken_add_revert(strata *s, const char *reverted, bool *was_listed)
{
    struct set_text name;
    snprintf(name.text, sizeof name.text, "revert %s", reverted);
    return add_once(s, name, was_listed);
}

/* If the commit's own history has the original, its author has undone that, and now makes the change again. */
int st_taken_has_original(strata *s, struct st_queue_history *h, struct st_queue_change change,
                          bool *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_view_source source = st_view_source(s, "");
    struct st_view_call call = st_view_call_begin(&source, NULL);
    struct st_attribute originals = read_set(&call, patch_set(change).text);
    *out = originals.count > 0;
    for (size_t i = 0; *out && i < originals.count; i++)
        *out = !st_queue_commit_descends(h, change.commit, originals.items[i].value);

    if (!*out && read_set(&call, text_set(change.after).text).present)
        *out = change.before.n == 0 || !st_queue_commit_goes_back(h, change.commit);
    code = st_lib_end_with(s, st_view_call_end(&call));
    return h->code == ST_OK ? code : st_lib_fault(s, &h->fault);
}
