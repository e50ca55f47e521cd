/* arguments.c - checks of the names and values that a caller passes. */
#include "api/handle/handle.h"

struct st_str st_lib_text(const char *text, size_t size)
{
    if (text == NULL)
        return ST_STR("");
    return (struct st_str){text, size == STRATA_NUL ? strlen(text) : size};
}

int st_lib_name(strata *s, const char *what, const char *name)
{
    enum st_code code = name == NULL ? ST_INVALID : st_name_check(st_str_of(name));
    if (code == ST_OK)
        return STRATA_OK;
    if (name == NULL || name[0] == '\0')
        return st_lib_fail(s, ST_INVALID, "the %s is empty", what);
    if (strlen(name) > ST_NAME_SIZE_MAX)
        return st_lib_fail(s, ST_LIMIT, "the %s is %zu bytes long; the limit is %d", what,
                           strlen(name), ST_NAME_SIZE_MAX);
    return st_lib_fail(s, ST_INVALID,
                       "the %s '%.80s' has control characters, invalid UTF-8, or a space at an "
                       "end",
                       what, name);
}

int st_lib_value(strata *s, const char *what, struct st_str value)
{
    enum st_code code = st_value_check(value);
    if (code == ST_LIMIT)
        return st_lib_fail(s, code, "the %s is %zu bytes long; the limit is %d", what, value.n,
                           ST_VALUE_SIZE_MAX);
    if (code != ST_OK)
        return st_lib_fail(s, code, "the %s has control characters, NUL bytes or invalid UTF-8",
                           what);
    return STRATA_OK;
}
