/* project_rules.c - see project_rules.h. */
#include "engine/privacy/project_rules.h"

#include "base/pure/utf8_mark.h"
#include "base/util/text_scan.h"

/* Users edit the rules, so any line end counts, and the spaces around a line do not. */
static struct st_str take_line(struct st_str *text)
{
    size_t size = 0;
    while (size < text->n && text->p[size] != '\n' && text->p[size] != '\r')
        size++;

    bool ends_with_return = size < text->n && text->p[size] == '\r';
    return st_text_trim(st_take_until(text, ends_with_return ? '\r' : '\n'), " \t");
}

bool st_project_rule_next(struct st_str *rules, struct st_project_rule *out)
{
    struct st_str line = {0};
    (void)st_take_text(rules, ST_UTF8_MARK);
    while (line.n == 0 && rules->n > 0)
        line = take_line(rules);
    if (line.n == 0)
        return false;

    out->is_only = st_take_text(&line, "only ");
    bool is_valid = out->is_only || st_take_text(&line, "except ");
    out->place = is_valid ? st_text_trim(st_take_until(&line, '\t'), " ") : ST_STR("");
    out->name = line;
    return true;
}

void st_project_rule_add(struct st_buf *rules, struct st_project_rule rule)
{
    struct st_str rest = st_buf_str(rules);
    for (struct st_project_rule known; st_project_rule_next(&rest, &known);)
        if (known.is_only == rule.is_only && st_str_equal(known.place, rule.place) &&
            st_str_equal(known.name, rule.name))
            return;

    st_buf_add_text(rules, rule.is_only ? "only " : "except ");
    st_buf_add_str(rules, rule.place);
    if (rule.name.n > 0)
        st_buf_add_char(rules, '\t');
    st_buf_add_str(rules, rule.name);
    st_buf_add_char(rules, '\n');
}

/* A name has a plus sign for each slash, and may end with an equals sign and a hash. */
bool st_project_place_covers(struct st_str place, struct st_str name)
{
    if (place.n == 0 || place.n > name.n || place.p[0] == '/')
        return false;

    for (size_t i = 0; i < place.n; i++)
        if (name.p[i] != (place.p[i] == '/' ? '+' : place.p[i]))
            return false;
    return place.n == name.n || name.p[place.n] == '+' || name.p[place.n] == '=';
}

/* An invalid line may have been meant for any project, so it keeps all of them. */
enum st_project_verdict st_project_verdict(struct st_str rules, struct st_str name)
{
    bool has_only = false, is_chosen = false;
    for (struct st_project_rule rule; st_project_rule_next(&rules, &rule);) {
        bool covers = st_project_place_covers(rule.place, name) ||
                      (name.n > 0 && st_str_equal(rule.name, name));
        if (rule.place.n == 0)
            return ST_PROJECT_RULES_INVALID;
        if (covers && !rule.is_only)
            return ST_PROJECT_EXCEPTED;

        has_only |= rule.is_only;
        is_chosen |= covers;
    }
    return has_only && !is_chosen ? ST_PROJECT_NOT_CHOSEN : ST_PROJECT_SHARED;
}

bool st_project_rules_choose(struct st_str rules)
{
    return st_project_verdict(rules, ST_STR("")) == ST_PROJECT_NOT_CHOSEN;
}

struct st_str st_project_owner(struct st_str name)
{
    struct st_str owner = name;
    (void)st_take_last(&owner, '+');
    if (st_text_starts(name, "+"))
        return owner.n > 0 ? owner : (struct st_str){name.p, 1};

    struct st_str rest = owner, host = st_take_until(&rest, '+');
    return rest.n > 0 ? st_text_through(host, st_take_until(&rest, '+')) : host;
}
