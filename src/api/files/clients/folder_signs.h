/* folder_signs.h - see folder_signs.c. */
#ifndef ST_FOLDER_SIGNS_H
#define ST_FOLDER_SIGNS_H

#include "api/files/list/file_list.h"

/* Those of the wanted signs (enum st_file_fact) that the files in a directory prove. */
unsigned st_signs_at(const char *directory, unsigned wanted);
/* Whose home a directory with these signs seems to be. Never ST_HOME_UNDECIDED. */
enum st_client_home st_client_home_at(const char *directory, unsigned signs);
/* The signs of clients as the verdict needs them, after an earlier decision whose home it is. */
unsigned st_client_signs_at(const char *directory, enum st_client_home home);

#endif
