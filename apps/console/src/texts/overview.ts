export const overviewTexts = {}
