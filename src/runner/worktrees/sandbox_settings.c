/* sandbox_settings.c - see sandbox_settings.h. */
#include "runner/worktrees/sandbox_settings.h"

#include "base/util/text_scan.h"

/* The others stay behind, because some have logins. */
static const char wanted_keys[] = "^((user|author|committer)\\.(name|email)$|"
                                  "core\\.(hookspath|excludesfile|attributesfile|autocrlf|eol)$|"
                                  "(hook|filter|merge)\\.)";

bool confined_settings_read(const struct confinement *c, struct st_buf *settings)
{
    ST_AUTO(tree_caller_release) struct tree_caller person = {0};
    struct st_git *git = tree_git_in(&person, c->root);
    if (!st_git_ask(git, &person.out, "config", "-z", "--get-regexp", wanted_keys))
        return st_git_answered(git) == ST_OK ||
               tree_call_fail(c->caller, "%s", person.fault.message);

    st_buf_add_str(settings, st_buf_str(&person.out));
    out_need_memory(!settings->failed);
    return true;
}

const char *confined_settings_get(struct st_str settings, const char *key)
{
    const char *found = "";
    while (settings.n > 0) {
        struct st_str value = st_take_until(&settings, '\0');
        if (st_str_equal(st_take_until(&value, '\n'), st_str_of(key)))
            found = value.n > 0 ? value.p : "";
    }
    return found;
}

void confined_settings_quote(struct st_str text, struct st_buf *config)
{
    st_buf_add_char(config, '"');
    for (size_t i = 0; i < text.n; i++) {
        if (text.p[i] == '\n')
            st_buf_add_text(config, "\\n");
        else if (text.p[i] == '\\' || text.p[i] == '"')
            st_buf_printf(config, "\\%c", text.p[i]);
        else
            st_buf_add_char(config, text.p[i]);
    }
    st_buf_add_char(config, '"');
}

/* A key is SECTION.NAME or SECTION.SUBSECTION.NAME, and the subsection may have dots. */
static void write_key(struct st_str key, struct st_buf *config)
{
    st_buf_add_char(config, '[');
    st_buf_add_str(config, st_take_until(&key, '.'));

    size_t name_start = key.n;
    while (name_start > 0 && key.p[name_start - 1] != '.')
        name_start--;
    if (name_start > 0) {
        st_buf_add_char(config, ' ');
        confined_settings_quote((struct st_str){key.p, name_start - 1}, config);
    }

    st_buf_printf(config, "]\n%.*s", (int)(key.n - name_start), key.p + name_start);
}

void confined_settings_write(struct st_str settings, struct st_buf *config)
{
    while (settings.n > 0) {
        struct st_str value = st_take_until(&settings, '\0');
        bool has_value = memchr(value.p, '\n', value.n) != NULL;
        write_key(st_take_until(&value, '\n'), config);

        if (has_value) {
            st_buf_add_text(config, " = ");
            confined_settings_quote(value, config);
        }
        st_buf_add_char(config, '\n');
    }
}
