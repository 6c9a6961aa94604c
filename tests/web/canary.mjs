// One flow fails on purpose, so that test_failures.py can check what a failure leaves behind.
import {check, flow, live} from './browser.mjs';

await flow('the canary passes', live, {notLimited: 'It tests only the reports.'});

await flow('the canary fails', async (page) => {
  await live(page);
  await page.evaluate(() => console.log('last words'));
  check(false, 'this failure is deliberate');
});
