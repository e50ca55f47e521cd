/*
 * forge_scripts.h - the commands for `rules --via` that come with Strata. Their sources are in forges/.
 */
#ifndef ST_LANDING_FORGE_SCRIPTS_H
#define ST_LANDING_FORGE_SCRIPTS_H

#define ST_VIA_GITHUB  "github"
#define ST_VIA_GITEA   "gitea"
#define ST_GITEA_TOKEN "GITEA_TOKEN"

/* The text of the script "github" or "gitea", for `sh -c`. It is static. NULL for any other name. */
const char *st_forge_script(const char *name);

#endif
