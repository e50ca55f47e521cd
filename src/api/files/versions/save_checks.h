/* save_checks.h - see save_checks.c. */
#ifndef ST_SAVE_CHECKS_H
#define ST_SAVE_CHECKS_H

#include "api/files/versions/saves.h"

enum st_save_fault { ST_SAVE_WRONG_CHECKSUM, ST_SAVE_OTHER_RULES };
typedef void st_save_fault_visit(void *arg, enum st_save_fault fault, const char *path,
                                 const struct st_save *save);
enum st_code st_saves_check_all(strata *s, st_save_fault_visit *visit, void *arg);

#endif
