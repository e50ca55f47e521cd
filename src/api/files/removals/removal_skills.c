/* removal_skills.c - see removal_skills.h. */
#include "api/files/removals/removal_skills.h"

#include "api/files/rules/skill_links.h"

bool st_path_defines_skill(const char *path)
{
    struct st_str name = st_skill_name_of(path);
    return name.n > 0 && strcmp(name.p + name.n, "/SKILL.md") == 0;
}

/* Empty: there is no such skill. */
static struct st_str only_skill_of(const struct st_judged_file *files, size_t count)
{
    struct st_str skill = ST_STR("");
    for (const struct st_judged_file *file = files; file < files + count; file++) {
        if (file->reason == NULL)
            continue;

        struct st_str name = st_skill_name_of(file->path);
        bool is_of_other_skill = skill.n > 0 && !st_str_equal(name, skill);
        if (name.n == 0 || is_of_other_skill || file->lines.is_zeroed)
            return ST_STR("");
        skill = name;
    }
    return skill;
}

bool st_removal_widen_to_skill(struct st_judged_file *files, size_t count)
{
    struct st_str skill = only_skill_of(files, count);
    for (struct st_judged_file *file = files; skill.n > 0 && file < files + count; file++) {
        bool has_changed = file->is_fresh && !file->is_new;
        if (file->reason == NULL && has_changed &&
            st_str_equal(st_skill_name_of(file->path), skill))
            file->reason = "the same skill";
    }
    return skill.n > 0;
}

static struct st_str folder_of(const char *link)
{
    struct st_str folder = st_str_of(link);
    (void)st_take_last(&folder, '/');
    return folder;
}

/* One record removes the links of one folder, so those are adjacent. */
int st_removal_loses_most_links(strata *s, const struct st_removals *links, bool *loses_most)
{
    int code = STRATA_OK;
    *loses_most = false;
    for (size_t first = 0, end; code == STRATA_OK && first < links->count; first = end) {
        const char *path = links->list[first].path;
        end = first + 1;
        while (end < links->count &&
               st_str_equal(folder_of(links->list[end].path), folder_of(path)))
            end++;

        size_t lost = end - first, left;
        code = st_skill_links_beside(s, path, &left, &(bool){false});
        *loses_most |= lost >= ST_FOLDER_FILES_MIN && lost > left;
    }
    return code;
}
