# The tests of src/cases/.
