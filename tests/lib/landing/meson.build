# The tests of src/lib/landing/.
