# The console in headless Chromium.
muster_admin_test(browser.tour tour_test.py)
muster_admin_test(browser.states states_test.py LABELS full console)
muster_admin_test(browser.previews previews_test.py LABELS full console)
muster_admin_test(browser.java_groups java_groups_test.py LABELS full console)
muster_admin_test(browser.queue queue_test.py LABELS full console)
muster_admin_test(browser.steering steering_test.py LABELS full console)
muster_admin_test(browser.moves moves_test.py LABELS full console)
muster_admin_test(browser.verdict verdict_test.py LABELS full console)
