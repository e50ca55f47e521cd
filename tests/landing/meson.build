# The tests of src/landing/.
