# The tests of src/trees/.
