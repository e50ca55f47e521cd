# The tests of src/lib/imports/.
