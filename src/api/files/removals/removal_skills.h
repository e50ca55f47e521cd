/* removal_skills.h - how removals of skills and their links are judged under `share --clients`. */
#ifndef ST_REMOVAL_SKILLS_H
#define ST_REMOVAL_SKILLS_H

#include "api/files/removals/removal_judge.h"
#include "api/files/removals/removal_reports.h"

/* Whether it is the SKILL.md of a skill. */
bool st_path_defines_skill(const char *path);
/* Whether the judged files have a large removal, and all of it is what updating or removing one skill does. Then the
 * other changes of that skill's files get a reason too, so that one command undoes them all. */
bool st_removal_widen_to_skill(struct st_judged_file *files, size_t count);
/* Whether these links were several, and most of those in one client's folder. */
int st_removal_loses_most_links(strata *s, const struct st_removals *links, bool *loses_most);

#endif
