# The tests of src/clients/.
