/* version.c - see version.h. */
#include "frontends/cli/version.h"

#include <sqlite3.h>
#include <utf8proc.h>

/* Meson writes the header. The scripts that compile single files do without it. */
#if __has_include("build_info.h")
#include "build_info.h"
#else
#define BUILD_INFO "{\"libraries\":{}}"
#endif

int cli_version(struct cli *c)
{
    if (!c->json) {
        (void)printf("strata %s\n", strata_version());
        return 0;
    }
    json_t *answer = json_pack("{s:s}", "version", strata_version());
    json_object_update_new(answer, json_loads(BUILD_INFO, 0, NULL));
    /* A shared library may have been updated since the build. */
    json_object_update_new(json_object_get(answer, "libraries"),
                           json_pack("{s:s,s:s,s:s}", "sqlite", sqlite3_libversion(), "jansson",
                                     jansson_version_str(), "utf8proc", utf8proc_version()));
    return cli_json(c, answer);
}
