/* Broken: nothing; its assignor has the name of a built-in one that came after the releases. */
#include "fixture.h"

FIXTURE_ASSIGNOR(fixture_assign)
