/* import_place.c - see import_place.h. */
#include "frontends/cli/common/import_place.h"

const char *cli_import_place(struct cli *c, const char *file, const char *inner, size_t line)
{
    if (inner != NULL)
        file = cli_format(c, "%s%s%s", file, out_ends_with(file, "/") ? "" : "/", inner);
    return line > 0 ? cli_format(c, "%s, line %zu", file, line) : file;
}
