// The overview shows when a network with five weeks of history will run out.
import {api, check, flow} from './browser.mjs';

await flow('task: see when networks will run out', async (page) => {
  const [{cidr, exhaustion_date: date}] = await api('stats/fullest');
  check(date, 'the API has no forecast');
  await page.getByRole('row', {name: cidr}).getByTitle(`Full around ${date}`)
      .getByText(/^\d+ days$/).waitFor();
});
