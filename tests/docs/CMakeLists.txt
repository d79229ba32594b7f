# The manual says what the programs do: generated pages are current, and the tutorial works.
brokersim_pytest(TARGETS test_docs)
add_custom_target(test_docs ALL DEPENDS brokersim brokerd reference_tables)
