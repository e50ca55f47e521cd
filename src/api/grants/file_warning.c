/* file_warning.c - see file_warning.h. */
#include "api/grants/file_warning.h"

#include "base/os/utf8_snprintf.h"

#define SEPARATOR ", "

void st_file_warning_add(struct st_file_warning *w, struct st_str path, const char *detail)
{
    /* The first name always fits, however long it is. */
    char item[sizeof w->names];
    if (detail[0] != '\0')
        st_format_whole(item, sizeof item, SEPARATOR "%.*s (%s)", (int)path.n, path.p, detail);
    else
        st_format_whole(item, sizeof item, SEPARATOR "%.*s", (int)path.n, path.p);

    bool is_repeated = detail[0] != '\0' && strstr(w->names, item) != NULL;
    bool fits = strlen(w->names) + strlen(item) < sizeof w->names;
    if (is_repeated)
        return;
    if (fits)
        strcat(w->names, item);
    else
        w->unnamed_count++;
}

bool st_file_warning_is_empty(const struct st_file_warning *w)
{
    return w->names[0] == '\0';
}

void st_file_warning_give(const struct st_file_warning *w, strata *s, const char *lead,
                          const char *consequence)
{
    if (st_file_warning_is_empty(w))
        return;

    char more[32] = "", text[sizeof s->notices[0]];
    if (w->unnamed_count > 0)
        st_format_whole(more, sizeof more, " and %zu more", w->unnamed_count);
    st_format_whole(text, sizeof text, "%s: %s%s; %s", lead, w->names + strlen(SEPARATOR), more,
                    consequence);
    st_lib_warning(s, text);
}

void st_file_warning_of_failure(strata *s, const char *error)
{
    char text[sizeof s->notices[0]];
    st_format_whole(text, sizeof text,
                    "the shared files did not follow, and may be out of date here: %s", error);
    st_lib_warning(s, text);
}
