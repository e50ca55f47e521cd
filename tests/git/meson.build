# The tests of src/git/.
