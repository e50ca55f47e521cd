/* git_members.c - see git_members.h. */
#include "base/git/git_members.h"

#include "base/git/git_layout.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

#define MEMBER_KEY    "Member: "
#define FILE_SIZE_MAX (64u * 1024)

bool st_target_has_members(const char *target)
{
    return target != NULL && strchr(target, ':') != NULL;
}

static bool copy_word(struct st_str word, char *out, size_t size)
{
    (void)snprintf(out, size, "%.*s", (int)word.n, word.n > 0 ? word.p : "");
    return word.n > 0 && word.n < size;
}

/* The name also goes into paths and into the input of `git fast-import`. */
static bool is_folder_name(const char *name)
{
    for (const char *at = name; *at != '\0'; at++)
        if ((unsigned char)*at <= ' ' || strchr("/\\\"*?[", *at) != NULL)
            return false;
    return name[0] != '.' && name[0] != '-';
}

static const char *parse_member(struct st_str item, struct st_members *members)
{
    if (members->count == ST_MEMBERS_MAX)
        return "it has more than 16 repositories";

    /* A shell completes the name of a folder with a slash. */
    struct st_member *m = &members->list[members->count];
    struct st_str name = st_take_until(&item, ':');
    (void)st_take_text(&name, "./");
    if (name.n > 0 && name.p[name.n - 1] == '/')
        name.n--;
    if (!copy_word(name, m->name, sizeof m->name) || !copy_word(item, m->branch, sizeof m->branch))
        return "each repository needs its folder and its branch, as in lib:main,api:master";
    if (!is_folder_name(m->name))
        return "each repository must lie directly below the workspace's folder, and have a plain "
               "name";

    if (st_member_named(members, m->name) != NULL)
        return "it names a repository twice";
    members->count++;
    return NULL;
}

const char *st_members_parse(const char *target, struct st_members *out)
{
    const char *fault = NULL;
    *out = (struct st_members){0};
    for (struct st_str rest = st_str_of(target); rest.n > 0 && fault == NULL;)
        fault = parse_member(st_line_trim(st_take_until(&rest, ',')), out);
    return fault;
}

static bool take_id(struct st_str *line, char id[ST_OBJECT_ID_SIZE])
{
    if (!copy_word(st_take_until(line, ' '), id, ST_OBJECT_ID_SIZE))
        return false;
    if (strcmp(id, "-") == 0)
        id[0] = '\0';
    return id[0] == '\0' || st_object_id_valid(id);
}

bool st_members_read(struct st_str text, struct st_members *out)
{
    *out = (struct st_members){0};
    while (text.n > 0) {
        struct st_str line = st_take_until(&text, '\n');
        if (!st_take_text(&line, MEMBER_KEY))
            continue;
        if (out->count == ST_MEMBERS_MAX)
            return false;

        struct st_member *m = &out->list[out->count++];
        bool has_names = copy_word(st_take_until(&line, ' '), m->name, sizeof m->name) &&
                         copy_word(st_take_until(&line, ' '), m->branch, sizeof m->branch);
        if (!has_names || !is_folder_name(m->name) || !take_id(&line, m->tip) ||
            !take_id(&line, m->head))
            return false;
    }
    return out->count > 0;
}

static const char *id_or_dash(const char *id)
{
    return id[0] != '\0' ? id : "-";
}

void st_members_write(const struct st_members *members, struct st_buf *out)
{
    ST_EACH_MEMBER (m, members)
        st_buf_printf(out, MEMBER_KEY "%s %s %s %s\n", m->name, m->branch, id_or_dash(m->tip),
                      id_or_dash(m->head));
}

void st_members_field(struct st_str text, const char *key, char *out, size_t size)
{
    out[0] = '\0';
    while (text.n > 0 && out[0] == '\0') {
        struct st_str line = st_take_until(&text, '\n');
        if (st_take_text(&line, key))
            (void)copy_word(line, out, size);
    }
}

bool st_members_of_worktree(const char *tree, struct st_members *out)
{
    char *text = st_file_read(st_git_own_file(tree, ST_MEMBERS_FILE).text, FILE_SIZE_MAX, NULL);
    bool has_members = text != NULL && st_members_read(st_str_of(text), out);
    if (!has_members)
        out->count = 0;
    free(text);
    return has_members;
}

const struct st_member *st_member_named(const struct st_members *members, const char *name)
{
    ST_EACH_MEMBER (m, members)
        if (strcmp(m->name, name) == 0)
            return m;
    return NULL;
}

const struct st_member *st_member_with_path(const struct st_members *members, const char *path)
{
    ST_EACH_MEMBER (m, members) {
        struct st_str rest = st_str_of(path);
        if (st_take_text(&rest, m->name) && st_take_text(&rest, "/"))
            return m;
    }
    return NULL;
}

struct st_git st_git_like(const struct st_git *g, const char *dir)
{
    struct st_git like = *g;
    like.dir[0] = '\0';
    like.objects = like.sizes = NULL;
    like.input = (struct st_str){0};
    (void)snprintf(like.cwd, sizeof like.cwd, "%s", dir);
    return like;
}
