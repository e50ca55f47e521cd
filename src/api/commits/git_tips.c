/* git_tips.c - see git_tips.h. */
#include "api/commits/git_tips.h"

#include "base/util/text_scan.h"
#include "engine/privacy/file_names.h"

/* The scopes of `names`. */
enum { IS_PATH, IS_BLOB };

/* Each entry is "MODE TYPE ID", a tab, the path and a NUL. */
static void index_listing(struct st_git_tips *tips)
{
    for (struct st_str rest = st_buf_str(&tips->listing); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        struct st_str entry = st_take_until(&path, '\t');
        *st_map_at(&tips->names, IS_PATH, path) = 1;
        if (!st_name_is_template(path.p))
            *st_map_at(&tips->names, IS_BLOB, st_take_last(&entry, ' ')) = 1;
    }
}

static void read_once(struct st_git_tips *tips)
{
    if (tips->is_read)
        return;

    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new(), tree = st_buf_new();
    const char *first = tips->revisions[0];
    const char *second = tips->revisions[1] != NULL ? tips->revisions[1] : first;
    tips->is_read = true;
    tips->commits = tips->listing = st_buf_new();
    (void)st_git_ask(tips->git, &lines, "rev-list", "--ignore-missing", "--no-walk", first, second,
                     "--");

    for (struct st_str rest = st_buf_str(&lines), line; st_line_next(&rest, &line);)
        st_buf_add_item(&tips->commits, line);
    for (struct st_str rest = st_buf_str(&tips->commits); rest.n > 0;) {
        const char *commit = st_take_until(&rest, '\0').p;
        if (st_git_ask(tips->git, &tree, "ls-tree", "-rtz", "--full-tree", commit))
            st_buf_add_str(&tips->listing, st_buf_str(&tree));
    }
    index_listing(tips);
}

void st_git_tips_release(struct st_git_tips *tips)
{
    if (!tips->is_read)
        return;

    (void)st_map_release(&tips->names);
    st_buf_release(&tips->commits);
    st_buf_release(&tips->listing);
}

bool st_git_tips_have_path(struct st_git_tips *tips, const char *path)
{
    read_once(tips);
    return st_map_get(&tips->names, IS_PATH, st_text_trim(st_str_of(path), "/")) != 0;
}

bool st_git_tips_have_name(struct st_git_tips *tips, struct st_str pattern)
{
    read_once(tips);
    for (size_t i = 0; i < tips->names.count; i++) {
        const char *path = tips->names.list[i].text.p;
        if (tips->names.list[i].scope == IS_PATH &&
            st_name_matches(pattern, st_name_of_path(path), false) && !st_name_is_template(path))
            return true;
    }
    return false;
}

bool st_git_tips_have_blob(struct st_git_tips *tips, struct st_str id)
{
    read_once(tips);
    return st_map_get(&tips->names, IS_BLOB, id) != 0;
}

bool st_git_tips_have_text(struct st_git_tips *tips, struct st_str text)
{
    read_once(tips);
    for (struct st_str rest = st_buf_str(&tips->commits); rest.n > 0;) {
        const char *commit = st_take_until(&rest, '\0').p;
        struct st_git_call grep = {
            ST_GIT_ARGS("grep", "-qF", "--all-match", "-f", "-", commit, "--"), .input = text};
        if (st_git_run(tips->git, &grep) == ST_OK && grep.status == 0)
            return true;
    }
    return false;
}
