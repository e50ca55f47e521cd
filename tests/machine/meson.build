# The tests of src/machine/.
