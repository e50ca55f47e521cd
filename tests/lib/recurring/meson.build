# The tests of src/lib/recurring/.
