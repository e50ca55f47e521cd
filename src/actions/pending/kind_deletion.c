/* kind_deletion.c - the pending item of a large removal from tracked files. Every replica has it. */
#include "actions/output/file_changes.h"
#include "actions/output/print_lines.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/front_files.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* An item names this many of its files, and counts all. */
#define FILES_NAMED 100

/* Adds up the files of one item. */
struct deletion_item {
    struct case_search *all;
    const struct st_git_users *users;
    char key[STRATA_NAME_SIZE_MAX + 1];
    char subject[STRATA_NAME_SIZE_MAX + 1]; /* the file, or the deepest folder that has all */
    json_t *evidence;                       /* NULL: there is no item yet */
    json_t *paths;                          /* as the keys of an object */
    size_t line_count, link_count;          /* the paths include the links */
    bool has_cut, has_other_authors;        /* than the latest, whom the evidence names */
    uint64_t since_ms;
};

static void widen_subject(char *subject, const char *path)
{
    if (strcmp(subject, path) == 0)
        return;

    size_t size = 0;
    for (size_t i = 0; subject[i] != '\0' && subject[i] == path[i]; i++)
        if (subject[i] == '/')
            size = i + 1;
    subject[size] = '\0';
}

static json_t *title_of(const struct deletion_item *d, const char *subject)
{
    /* Without a hook, a change has the name of its worktree, which is often that of the replica. */
    const char *agent = out_author(d->evidence);
    const char *replica = out_json_get(d->evidence, "replica");
    if (agent[0] == '\0' || strcmp(agent, replica) == 0)
        agent = "someone";

    struct say_words author;
    (void)snprintf(author.text, sizeof author.text, "%.200s on %.200s%s", agent, replica,
                   d->has_other_authors ? " and others" : "");

    size_t count = json_object_size(d->paths) - d->link_count;
    if (count == 0)
        return out_json_line("%s: %s removed %s", subject, author.text,
                             say_count(d->link_count, "link to a skill", "links to skills").text);

    struct say_words lines = say_count(d->line_count, "line", "lines");
    if (count == 1 && d->has_cut)
        return out_json_line("%s: %s removed %s", subject, author.text, lines.text);
    if (count == 1)
        return out_json_line("%s: %s deleted it, with %s", subject, author.text, lines.text);
    return out_json_line("%s: %s %s %zu files, with %s", subject, author.text,
                         d->has_cut ? "deleted or emptied" : "deleted", count, lines.text);
}

static int add_item(struct deletion_item *d)
{
    if (d->evidence == NULL)
        return STRATA_OK;

    json_t *files = json_array();
    for (void *at = json_object_iter(d->paths); at != NULL && json_array_size(files) < FILES_NAMED;
         at = json_object_iter_next(d->paths, at))
        files = out_json_append(files, json_string(json_object_iter_key(at)));

    const char *subject = d->subject[0] != '\0' ? d->subject : "./";
    json_t *title = title_of(d, subject);
    json_t *evidence = out_json_set(d->evidence, "files", files);
    evidence =
        out_json_set(evidence, "count", json_integer((json_int_t)json_object_size(d->paths)));
    evidence = out_json_set(evidence, "lines", json_integer((json_int_t)d->line_count));
    d->evidence = NULL;

    /* The subject widens while an `rm -r` goes on. So the id has the key in its place. */
    char id[sizeof CASE_DELETION_PREFIX + sizeof d->key];
    (void)snprintf(id, sizeof id, CASE_DELETION_PREFIX "%s", d->key);
    return case_add(d->all, CASE_DELETION, id, subject, d->since_ms, title, evidence);
}

static int begin_item(struct deletion_item *d, const struct st_removed_file *file)
{
    (void)snprintf(d->key, sizeof d->key, "%s", file->key);
    (void)snprintf(d->subject, sizeof d->subject, "%s", file->path);
    (void)json_object_clear(d->paths);
    d->line_count = d->link_count = 0;
    d->has_cut = d->has_other_authors = false;

    struct st_change_origin origin =
        st_change_origin(file->agent, file->replica, "", file->time_ms);
    d->evidence = json_pack("{s:s,s:s}", "agent", file->agent, "replica", file->replica);
    d->evidence = out_json_with_author(d->evidence, d->users, &origin);
    return d->evidence != NULL ? STRATA_OK : STRATA_NO_MEMORY;
}

static int add_file(void *arg, const struct st_removed_file *file)
{
    struct deletion_item *d = arg;
    if (strcmp(d->key, file->key) != 0) {
        int code = add_item(d);
        if (code == STRATA_OK)
            code = begin_item(d, file);
        if (code != STRATA_OK)
            return code;
    }

    /* The files of a skill say more than its links, so those name only an item without files. */
    bool has_only_links = json_object_size(d->paths) == d->link_count;
    if (has_only_links && !file->is_link)
        (void)snprintf(d->subject, sizeof d->subject, "%s", file->path);
    if (has_only_links || !file->is_link)
        widen_subject(d->subject, file->path);

    d->link_count += file->is_link && json_object_get(d->paths, file->path) == NULL;
    d->line_count += file->line_count;
    d->has_cut |= !file->is_deleted;
    d->has_other_authors |= strcmp(out_json_get(d->evidence, "agent"), file->agent) != 0 ||
                            strcmp(out_json_get(d->evidence, "replica"), file->replica) != 0;
    d->since_ms = file->time_ms;
    return json_object_set_new(d->paths, file->path, json_null()) == 0 ? STRATA_OK
                                                                       : STRATA_NO_MEMORY;
}

int deletion_cases_find(struct case_search *all)
{
    json_auto_t *paths = json_object();
    ST_AUTO(st_git_users_release) struct st_git_users users = {0};
    struct deletion_item d = {all, &users, .paths = paths};
    int code = st_git_users_read(all->s, &users);
    if (code == STRATA_OK && !all->query->unseen)
        code = st_removed_file_each(all->s, false, add_file, &d);
    if (code == STRATA_OK && (all->query->unseen || all->query->id != NULL))
        code = st_removed_file_each(all->s, true, add_file, &d);
    if (code == STRATA_OK)
        code = add_item(&d);
    json_decref(d.evidence);
    return code;
}

int cases_unseen_removals(strata *s, json_t **out)
{
    json_auto_t *page = NULL;
    struct case_query query = {.kinds = 1U << CASE_DELETION, .unseen = true};
    int code = cases_list(s, &query, &page);
    *out = json_incref(json_object_get(page, "cases"));
    return code;
}

int deletion_case_describe(strata *s, struct found_case *c)
{
    case_show_files(s, c);

    const char *id = out_json_get(c->json, "id");
    const struct case_answer answers[] = {
        {"restore", "Restore everything", .call = {{"resolve"}, {"--restore"}, .subject = id}},
        {"accept", "Accept the removal", .call = {{"resolve"}, {"--accept"}, .subject = id}},
        {0},
    };
    case_offer(c, answers);
    case_say_meanwhile(c, "The removal applies on every replica, and the history keeps the text. "
                          "Restoring undoes that change, and keeps later edits.");
    return STRATA_OK;
}
