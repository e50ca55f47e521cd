# The tests of src/run/.
